import { join } from 'node:path';
import { run } from '../../../scripts/command';
import { installPythonPackages } from '../support/python-packages';
import { DeployedEnsemble } from './deployed-ensemble';

/** Runs a job of `kazoo_client.py` on the members `ids`, in that order, and returns what it prints. */
export type Kazoo = (ids: readonly number[], ...job: readonly (string | number)[]) => Promise<string>;

/** Installs kazoo in the folder of `ensemble`. */
export async function installKazoo(ensemble: Pick<DeployedEnsemble, 'directory' | 'login'>): Promise<Kazoo> {
  const programs = await installPythonPackages(ensemble.directory, 'kazoo==2.11.0', 'pure-sasl==0.6.2');
  return async (ids, ...job) => {
    const { servers, password } = await ensemble.login();
    const env = {
      ...process.env,
      SERVERS: ids.map((id) => servers.split(',')[id - 1]).join(),
      PASSWORD: password,
    };
    const command = [join(programs, 'python'), join(__dirname, 'kazoo_client.py'), ...job.map(String)];
    const { code, stdout, output } = await run('timeout', ['300', ...command], { env });
    return code === 0 ? stdout.trim() : output;
  };
}
