import { App } from 'cdktf';
import { readFileSync } from 'node:fs';
import { ContractSettings, declare } from './stack';

const app = new App();
void declare(app, JSON.parse(readFileSync('settings.json', 'utf8')) as ContractSettings).then(() => {
  app.synth();
});
