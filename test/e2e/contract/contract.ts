import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { EFFECTS } from '../../../lib/rollout/delivery/effects';
import { announced } from '../../rollout/announced';
import type { ContractOutputs, ContractSettings } from '../apps/contract';
import { EarlierVersion } from '../support/earlier-version';
import { slowDownTraffic } from '../traffic/pace';
import { DeployedRow } from './deployed-row';
import { declareLockoutStep } from './lockouts';
import { declarePasswordSteps } from './password-change';
import { rotationStep } from './routine';
import { Deployed } from './row';
import { Product } from './rows';
import { CommandLines, generatedSecrets, shows, synthesisedText } from './secrets';
import { containerNames, ISite } from './site';
import { IS_SOAK, LIMIT_MILLISECONDS, smokeStep, step } from './step';
import { expectUpgrade, PREVIOUS_FLAGS, PREVIOUS_RELEASE } from './upgrade';
import { versionsStep } from './versions';

/** The state that the steps share. It is filled in before the first step runs. */
export interface LifeCycle<Site = ISite> {
  readonly site: Site;
  readonly cluster: DeployedRow;
  /** The release that made the first deploy, in the soak tests. */
  readonly earlier?: EarlierVersion;
}

const commandLines = new CommandLines();

/**
 * Declares the life cycle of one cluster, from deploy to destroy, with the steps that every product must pass
 * on every platform.
 * @param moreSteps declares additional steps, which run before the destroy
 */
export function describeLifeCycle<Site extends ISite>(
  product: Product,
  makeSite: () => Site | Promise<Site>,
  moreSteps: (life: LifeCycle<Site>) => void,
  { hasMonitoring = true } = {},
): void {
  describe(product, () => {
    const life = {} as { site: Site; cluster: DeployedRow; earlier?: EarlierVersion };

    beforeAll(async () => {
      slowDownTraffic(5);
      life.site = await makeSite();
      life.cluster = await DeployedRow.of(product, {
        ...life.site.place,
        users: ['app', 'leaver'],
        hasExtras: true,
        isUpgraded: IS_SOAK,
      });
      if (IS_SOAK) {
        life.earlier = await EarlierVersion.at(PREVIOUS_RELEASE, { apps: ['contract'] });
        life.cluster.use(life.earlier.app, 'contract');
        life.cluster.setContext(PREVIOUS_FLAGS);
      }
      await commandLines.during(life.cluster.mustApply());
    }, LIMIT_MILLISECONDS);

    afterAll(async () => {
      await life.site.remove?.();
      await life.cluster.remove();
      life.earlier?.remove();
    });

    // Revert the settings after a failed step, so that they do not break later steps.
    afterEach(async ({ task }) => {
      if (task.result?.state !== 'fail') return;
      life.cluster.change({ tls: life.cluster.tls, props: {} });
      await life.cluster.apply();
    });

    if (IS_SOAK)
      it(
        `is upgraded from ${PREVIOUS_RELEASE} with nothing lost, and restarts only for a new image`,
        async () => {
          const { cluster } = life;
          // That release gave its watchdogs no security option. They hold no data and no connection.
          // Its backup sidecars have an older restic.
          const restarted = (await expectUpgrade(cluster)).filter(
            (name) => !/\.(starter|keeper)$|-backup$/.test(name),
          );
          const changed = cluster.row.newImageOn === undefined ? [] : [...cluster.servers];
          expect(restarted.filter((name) => cluster.row.newImageOn?.test(name) !== true)).toEqual([]);
          expect(restarted).toEqual(expect.arrayContaining(changed));
        },
        LIMIT_MILLISECONDS,
      );
    servingSteps(life);
    versionsStep(life);
    changeSteps(life, hasMonitoring);
    planSteps(life);
    rotationStep(life);
    declarePasswordSteps(life);
    declareLockoutStep(life);
    secretsStep(life);
    moreSteps(life);

    smokeStep('leaves nothing but retained data when it is destroyed', async () => {
      const { site, cluster } = life;
      expect(await site.leftovers(cluster)).toEqual(expect.arrayContaining([...cluster.servers]));
      cluster.releaseBackupKey();
      const { code, output } = await cluster.applyDestroy();
      expect(code, output).toBe(0);
      expect(await site.leftovers(cluster)).toEqual([]);
      if (site.withData) expect(await site.withData()).toEqual(expect.arrayContaining([...cluster.servers]));
    });
  });
}

function servingSteps(life: LifeCycle): void {
  smokeStep('completes a round trip when its deploy ends, and has an empty second diff', async () => {
    expect(life.cluster.transcript).not.toContain('Check block');
    await life.cluster.expectRoundTrip('leaver');
    await life.cluster.expectEmptyPlan();
  });

  step('is not changed by the commands of another project with the same names', async () => {
    const { cluster } = life;
    const state = readFileSync(cluster.stateFile, 'utf8');
    try {
      writeFileSync(cluster.stateFile, state.replaceAll('"id": "', '"id": "other-'));
      expect(await cluster.fails('status')).toContain('may belong to another project');
      writeFileSync(cluster.stateFile, '');
      expect(await cluster.succeeds('status')).toContain('Warning: found by name only');
      const [, id] = /BROKERS_DEPLOYMENT=(\S+)/.exec(await cluster.fails('repair')) ?? [];
      cluster.environment['BROKERS_DEPLOYMENT'] = id;
      await cluster.succeeds('repair');
    } finally {
      delete cluster.environment['BROKERS_DEPLOYMENT'];
      writeFileSync(cluster.stateFile, state);
    }
    expect(await cluster.succeeds('status')).not.toContain('found by name only');
  });

  step('presents a certificate that verifies at every endpoint of connect --tls', async () => {
    const { cluster } = life;
    const { stdout, output } = await cluster.brokers(
      'connect',
      cluster.group,
      '--user=app',
      '--as=env',
      '--tls',
    );
    expect(stdout, output).toContain('_CA_FILE=ca.pem');
    const endpoints = [...stdout.matchAll(/(\d+(?:\.\d+){3}):(\d+)/g)];
    const names = endpoints.map(([, address = '', port]) => cluster.pairs.shownAt([address], [Number(port)]));
    expect([...new Set((await Promise.all(names)).flat())]).toEqual(['first']);
  });

  smokeStep('rejects a wrong password', async () => {
    const { row } = life.cluster;
    const login = await life.cluster.loginOf('app');
    expect(await row.errorOf({ ...login, password: 'wrong' })).toMatch(row.wrongPassword);
  });
}

function changeSteps(life: LifeCycle, hasMonitoring: boolean): void {
  step('adds and removes users as its diff says, with nothing lost', async () => {
    const { cluster } = life;
    const leaver = await cluster.loginOf('leaver');
    // Log in once, so that a server may have the user in its cache when the user is removed.
    expect(await cluster.row.errorOf(leaver)).toBeUndefined();
    await cluster.underTraffic('other users', () => expectAsAnnounced(life, { users: ['app', 'late'] }));
    expect(await cluster.row.errorOf(leaver)).toMatch(cluster.row.wrongPassword);
    await cluster.expectRoundTrip('late');
  });

  // Otherwise the step that adds monitoring changes the setting.
  if (!hasMonitoring)
    step('restarts one by one for a setting, with nothing lost', async () => {
      const { site, cluster } = life;
      const { row, servers } = cluster;
      const [, value] = row.values;
      await cluster.underTraffic('a setting', async (traffic) => {
        const began = Date.now();
        await expectAsAnnounced(life, { value });

        const rolled = (await site.restartsOf(servers)).sort((one, other) => one.startedAt - other.startedAt);
        const times = [began, ...rolled.flatMap(({ stoppedAt, startedAt }) => [stoppedAt, startedAt])];
        expect(times).not.toContain(NaN);
        expect(times, 'each server stops after the one before has started').toEqual(
          [...times].sort((one, other) => one - other),
        );
        const [firstStart = 0, lastStop = 0] = [rolled[0]?.startedAt, rolled.at(-1)?.stoppedAt];
        expect(traffic.countBetween(firstStart, lastStop), 'acknowledged in the roll').toBeGreaterThan(0);
      });
      expect(await row.valuesOf(await described(life))).toEqual(servers.map(() => value));
    });

  step('renews its TLS certificate without a restart, with nothing lost', async () => {
    const { site, cluster } = life;
    const { pairs, tls, servers } = cluster;
    const [before, shown] = [await site.restartsOf(servers), pairs.joined(pairs.issue('renewed'))];
    await cluster.underTraffic('a renewal', () => cluster.outputOf({ tls: { ...tls, shown } }));
    expect(await cluster.shown()).toEqual(['renewed']);
    expect(await site.restartsOf(servers)).toEqual(before);
  });

  step('shows what was changed by hand, and repairs it', async () => {
    const { cluster } = life;
    await cluster.row.drift(await described(life));
    const status = await cluster.brokers('status', '--verbose');
    for (const line of cluster.row.drifted) expect(status.output).toMatch(line);
    expect(status.code, status.output).toBe(cluster.row.driftDegrades === true ? 1 : 3);
    // The command compares the servers with the code again before it prints this.
    expect(await commandLines.during(cluster.succeeds('repair'))).toContain('matches the code again');
    await cluster.expectEmptyPlan();
  });
}

function planSteps(life: LifeCycle): void {
  step(
    'has a plan that names drift and a stopped service on any computer, and a deploy that fixes both',
    async () => {
      const { site, cluster } = life;
      const stopped = cluster.servers[(await cluster.row.findSpare?.(await described(life))) ?? 0] ?? '';
      const others = cluster.servers.filter((name) => name !== stopped);
      const before = await site.restartsOf(others);
      await cluster.row.drift(await described(life));
      await site.stop(stopped);
      cluster.changeComputer();
      const { code, output } = await cluster.diff();
      expect(code, output).toBe(0);
      expect(output).toMatch(/-it-\S+: service \S+ is stopped/);
      for (const line of cluster.row.drifted) expect(output).toMatch(line);
      await cluster.mustApply();
      await cluster.expectEmptyPlan();
      expect(await site.restartsOf(others)).toEqual(before);
    },
  );

  step('has a plan that names an edited file, and a deploy that reverts it', async () => {
    const { site, cluster } = life;
    const server = await site.serverOf(cluster.servers[0] ?? '');
    const manifest = await server.exec('cat', '/etc/brokers/manifest');
    const [, path = ''] = /(?:reload|restart) (\S+\.(?:conf|cfg|properties))$/m.exec(manifest) ?? [];
    await server.exec('sh', '-c', 'echo "# edited" >>"$0"', path);
    expect((await cluster.plan()).output).toContain(`${path} differs from the code; reverting it`);
    await cluster.mustApply();
    expect(await server.exec('cat', path)).not.toContain('# edited');
    await cluster.expectEmptyPlan();
  });
}

function secretsStep(life: LifeCycle): void {
  smokeStep('shows no secret', async () => {
    const { site, cluster } = life;
    const secrets = generatedSecrets(cluster.directory);
    const { passwords } = await cluster.outputs<ContractOutputs>();
    expect(secrets).toEqual(expect.arrayContaining(Object.values(passwords)));
    const places = [
      { place: 'transcript', text: cluster.transcript, sign: 'Apply complete!' },
      { place: 'cdktf.out', text: synthesisedText(cluster.directory), sign: site.place.prefix },
      ...(await site.publicTexts(cluster.servers, commandLines.text)),
      { place: 'process list', text: commandLines.text, sign: cluster.directory },
    ];
    for (const { place, text, sign } of places) {
      const shown = secrets.filter((secret) => shows(text, secret)).length;
      expect({ place, read: text.includes(sign), shown }).toEqual({ place, read: true, shown: 0 });
    }
  });
}

/** Describes the running servers for the functions of a contract row. */
export async function described({ site, cluster }: LifeCycle): Promise<Deployed> {
  const servers = await Promise.all(cluster.servers.map((name) => site.serverOf(name)));
  return { administrator: await cluster.loginOf(), servers };
}

/** Deploys a change, and compares the restarts of all services with those that its diff has announced. */
async function expectAsAnnounced(
  { site, cluster }: LifeCycle,
  change: Partial<ContractSettings>,
): Promise<void> {
  const [began, before] = [Date.now(), await cluster.rollOuts()];
  const start = cluster.transcript.length;
  await commandLines.during(cluster.outputOf(change));
  expect(cluster.transcript.slice(start), 'a change of the code is no drift').not.toContain('differed from');
  expect(cluster.transcript.slice(start)).not.toContain('will fail:');
  const services = announced(before, await cluster.rollOuts());
  const names = containerNames(services);
  const restarts = await site.restartsOf(names);
  const found = services.map(({ effect }, index) => ({
    name: names[index],
    effect,
    restarted: Number(restarts[index]?.startedAt) > began,
  }));
  expect(found.filter(({ effect }) => effect !== 'unchanged')).not.toEqual([]);
  const surprises = found.filter(
    ({ effect, restarted }) => effect !== EFFECTS.serverDecides && restarted !== (effect === EFFECTS.restart),
  );
  expect(surprises).toEqual([]);
}
