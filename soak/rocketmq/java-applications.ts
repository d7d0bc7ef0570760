// Runs remoting clients from Maven Central on this machine. Needs a JDK and Maven.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { must } from '../../scripts/command';
import { BRIEF_JAVA } from '../../test/e2e/support/java-process';
import { fetchArtifacts } from '../../test/e2e/support/maven';
import type { GuardedCluster } from './guarded-cluster';

const WORKS = 'works';
const saying = (text: string): unknown => expect.stringContaining(text);
const TOO_OLD = { send: saying("Request doesn't have field bname") };
const BASICS = { send: WORKS, consume: WORKS };
const DIRECTLY = {
  ...BASICS,
  'ordered to MIXED': WORKS,
  'ordered to FIFO': WORKS,
  'delay level': WORKS,
  // The consumer allows three retries, and its consumer group allows one.
  maxReconsumeTimes: WORKS,
  commit: WORKS,
  'query by key': WORKS,
  'request and reply': WORKS,
  'without permission': saying('has no permission'),
};
const THROUGH_A_PROXY = {
  ...DIRECTLY,
  'ordered to FIFO': saying('the expected type is FIFO'),
  'query by key': saying('no message'),
  'request and reply': saying('Exception'),
  'without permission': saying('No route info of this topic'),
};

/** The rows of the table of clients in docs/rocketmq.md. */
const CLIENTS = [
  { main: 'Features', version: '4.9.4', proxy: TOO_OLD, direct: DIRECTLY },
  { main: 'Features', version: '4.9.8', proxy: THROUGH_A_PROXY, direct: DIRECTLY },
  { main: 'SpringShop', version: '2.2.3', proxy: TOO_OLD, direct: BASICS },
  { main: 'SpringShop', version: '2.3.4', proxy: BASICS, direct: BASICS },
] as const;
const ARTIFACTS = { Features: ['client', 'acl'], SpringShop: ['spring-boot-starter'] };
const FORMATS = ['spring', 'spring-direct'];

const groupOf = (version: string, format: string): string => `shop-${version.replaceAll('.', '')}-${format}`;

/** The cluster settings that the applications need. */
export const FOR_APPLICATIONS = {
  topics: { 'shop-mixed': { type: 'MIXED', queues: 1 }, 'shop-fifo': { type: 'FIFO', queues: 1 } },
  consumerGroups: Object.fromEntries(
    CLIENTS.flatMap(({ version }) => FORMATS.map((format) => [groupOf(version, format), { retries: 1 }])),
  ),
  user: 'shop',
} as const;

/** Declares a test for each client. It connects with what `connect` prints, through a proxy and directly. */
export function javaApplications(cluster: GuardedCluster): void {
  it.for(CLIENTS)('works with $main with version $version', async ({ main, version, proxy, direct }) => {
    const folder = mkdtempSync(join(tmpdir(), 'rocketmq-application-'));
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
    });
    await fetchArtifacts(
      folder,
      ARTIFACTS[main].map((name) => `org.apache.rocketmq:rocketmq-${name}:${version}`),
    );
    const classes = ['-cp', `${folder}:${folder}/target/dependency/*`];
    await must('javac', ...classes, '-d', folder, join(__dirname, 'applications', `${main}.java`));
    const outcomeOf = async (format: string): Promise<object> => {
      const file = join(folder, `${format}.properties`);
      writeFileSync(file, await cluster.connect(FOR_APPLICATIONS.user, format), { mode: 0o600 });
      const java = [...BRIEF_JAVA.split(' '), `-Duser.home=${folder}`, ...classes];
      const output = await must('java', ...java, main, file, groupOf(version, format));
      console.log(`${version}, ${format}:\n${output}`);
      const lines = [...output.matchAll(/^([\w ]+): (.*)$/gm)];
      return Object.fromEntries(lines.map(([, feature = '', outcome]) => [feature, outcome]));
    };
    const outcomes = [];
    for (const format of FORMATS) outcomes.push(await outcomeOf(format));
    expect(outcomes).toMatchObject([proxy, direct]);
  });
}
