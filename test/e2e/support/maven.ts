import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../../../scripts/command';

/**
 * Fetches artifacts with their dependencies into `target/dependency` of `folder`. Needs Java and Maven.
 * @param artifacts each is `group:artifact:version`
 */
export async function fetchArtifacts(folder: string, artifacts: readonly string[]): Promise<void> {
  const dependencies = artifacts.map((each) => {
    const [group, artifact, version] = each.split(':');
    return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version></dependency>`;
  });
  const project =
    '<modelVersion>4.0.0</modelVersion><groupId>old</groupId><artifactId>old</artifactId><version>1</version>';
  const pom = join(folder, 'pom.xml');
  writeFileSync(pom, `<project>${project}<dependencies>${dependencies.join('')}</dependencies></project>`);
  await must('mvn', '--quiet', '--file', pom, 'dependency:copy-dependencies');
}
