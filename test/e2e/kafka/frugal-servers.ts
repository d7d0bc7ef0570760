// Reduces the CPU use of Kafka servers, to leave more for other tests. The checker and the benchmarks run
// them unchanged.
import { engineImages } from '../../../scripts/engine-images';
import { anotherBuild } from '../support/another-build';
import { FRUGAL_JAVA_OPTIONS } from '../support/frugal-java-options';

/** Gives Kafka's internal topics 3 partitions each instead of 50. */
export const FEW_PARTITIONS = {
  'offsets.topic.num.partitions': 3,
  'transaction.state.log.num.partitions': 3,
};

/** Builds the Kafka image as `name`, with JVM options that reduce JIT compilation. */
export async function buildFrugalImage(name: string): Promise<void> {
  await anotherBuild(engineImages().kafka, name, `ENV JAVA_TOOL_OPTIONS="${FRUGAL_JAVA_OPTIONS}"`);
}
