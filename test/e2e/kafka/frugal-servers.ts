// Reduces the CPU use of Kafka servers, to leave more for other tests. The checker and the benchmarks run
// them unchanged.
import { engineImages } from '../../../scripts/engine-images';
import { anotherBuild } from '../support/another-build';
import { FRUGAL_JAVA_OPTIONS } from '../support/frugal-java-options';

/** Gives Kafka's own topics 3 partitions in place of 50 each. */
export const FEW_PARTITIONS = {
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
};

/** Builds the image of Kafka as `name`, with a Java that compiles less. */
export async function buildFrugalImage(name: string): Promise<void> {
  await anotherBuild(engineImages().kafka, name, `ENV JAVA_TOOL_OPTIONS="${FRUGAL_JAVA_OPTIONS}"`);
}
