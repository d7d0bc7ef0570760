import { expect, onTestFinished } from 'vitest';
import { LifeCycle } from '../contract/contract';
import { ServersSite } from '../contract/servers-site';
import { step } from '../contract/step';
import { removeImages } from '../support/test-images';
import { parseVersions } from '../support/versions';

/** Is part of each image's name, so no other deploy on this engine uses these images. */
const LABEL = 'e2e-servers-update';

/** Declares a step that sets `imageUpdates` on own servers, and removes it again. */
export function imageUpdatesStep(life: LifeCycle<ServersSite>): void {
  step(
    'gets new builds with imageUpdates, and the previous ones without Docker, with nothing lost',
    async () => {
      const { cluster } = life;
      const listImages = async () =>
        parseVersions(await cluster.succeeds('versions', '--json')).map(({ image }) => ({
          name: image?.names.join(),
          id: image?.id,
        }));
      onTestFinished(() => removeImages(`cdktf-brokers/*:*-${LABEL}-*`));
      const before = await listImages();
      cluster.change({ imageUpdates: LABEL });
      expect((await cluster.plan()).output).toMatch(new RegExp(`valkey:\\S+ -> \\S+valkey:\\S+-${LABEL}-`));
      await cluster.underTraffic('imageUpdates', () => cluster.mustApply());
      const updated = await listImages();
      expect(updated.map(({ name }) => name)).toEqual(
        before.map((): unknown => expect.stringContaining(LABEL)),
      );
      expect(updated.filter(({ id }) => before.some((each) => each.id === id))).toEqual([]);

      // Only the servers have the previous images now.
      cluster.changeComputer();
      cluster.environment['DOCKER_HOST'] = `unix://${cluster.directory}/no-docker.sock`;
      try {
        await cluster.underTraffic('the revert', () => cluster.outputOf({ imageUpdates: undefined }));
      } finally {
        delete cluster.environment['DOCKER_HOST'];
      }
      expect(await listImages()).toEqual(before);
      await cluster.expectEmptyPlan();
    },
  );
}
