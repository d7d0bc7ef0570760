/** The environments of this folder without the stacks on Docker, whose synthesis takes most of the time. */
import { App, TerraformStack } from 'cdktf';
import { restoreCutOffStates } from '../../lib/environments/cut-off-state';
import { readEnvironments } from '../../lib/environments/environments';
import { ProdStack } from '../../stacks/prod';
import { ProdSitesStack } from '../../stacks/prod-sites';
import { addDevices } from './support/devices';

for (const sentence of restoreCutOffStates('.')) console.error(sentence);
const app = new App();
for (const environment of readEnvironments('environments', process.env)) {
  const { name } = environment;
  const stack: TerraformStack =
    'sites' in environment
      ? new ProdSitesStack(app, name, environment.sites)
      : new ProdStack(app, name, environment.settings);
  addDevices(stack);
}
app.synth();
