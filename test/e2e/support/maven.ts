import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { must } from '../../../scripts/command';

/**
 * Fetches artifacts with their dependencies into `target/dependency` of `folder`. Needs Java and Maven.
 * @param artifacts each is `group:artifact:version`. One that ends with `:pom` sets the versions of dependencies
 */
export async function fetchArtifacts(folder: string, artifacts: readonly string[]): Promise<void> {
  const [boms, jars] = [true, false].map((isBom) => {
    const entries = artifacts
      .filter((each) => each.endsWith(':pom') === isBom)
      .map((each) => {
        const [group, artifact, version] = each.split(':');
        const scope = isBom ? '<type>pom</type><scope>import</scope>' : '';
        return `<dependency><groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version>${scope}</dependency>`;
      });
    return `<dependencies>${entries.join('')}</dependencies>`;
  });
  const project =
    '<modelVersion>4.0.0</modelVersion><groupId>old</groupId><artifactId>old</artifactId><version>1</version>';
  const pom = join(folder, 'pom.xml');
  writeFileSync(
    pom,
    `<project>${project}<dependencyManagement>${boms}</dependencyManagement>${jars}</project>`,
  );
  await must('mvn', '--quiet', '--file', pom, 'dependency:copy-dependencies');
}
