/** Describes the temporary cluster of `backup verify`. Only that command loads the constructs. */
import { App, TerraformStack } from 'cdktf';
import { join } from 'node:path';
import { addBackupSidecars } from '../../backup/sidecars';
import { omitUndefined } from '../../core/model/options/options';
import { GroupBackup } from '../../core/model/product/backup';
import { Secret } from '../../core/secret';
import { chooseSubnet, usedNetworks } from '../../docker/default-subnet';
import { DockerPlatform } from '../../docker/docker-platform';
import { TargetAccess } from '../../rollout/operator/backup/backups';
import { verificationOf } from './product-verification';

/** Says what a temporary cluster gets, and from where. */
export interface Verification {
  /** Names its stack, network and hosts. */
  readonly name: string;
  readonly backup: GroupBackup;
  readonly access: TargetAccess;
  /** Whether the saved cluster runs on a Docker engine too. */
  readonly isLocal: boolean;
  /** The folders of the machine that its backup sidecars see. */
  readonly folders: Readonly<Record<string, string>>;
}

/** Writes the stack below `outdir`. Returns its folder, and the variables that give Terraform its secrets. */
export function synthesiseVerification(
  outdir: string,
  { name, backup, access, isLocal, folders }: Verification,
): {
  readonly directory: string;
  readonly variables: Readonly<Record<string, string>>;
} {
  const app = new App({ outdir });
  const stack = new TerraformStack(app, name);
  stack.addOverride('terraform.backend.local.path', join(outdir, 'trial.tfstate'));
  const variables: Record<string, string> = {};
  const secretOf = (id: string, value: string): Secret => {
    variables[`TF_VAR_${id}`] = value;
    return Secret.fromVariable(stack, id);
  };
  const credentials = Object.fromEntries(
    Object.entries(access.variables).map(([variable, value]) => [
      variable,
      { name: variable.toLowerCase().replaceAll('_', '-'), secret: secretOf(variable, value) },
    ]),
  );
  const target = {
    repositories: access.repositories,
    options: access.options,
    credentials,
    ...omitUndefined({ authority: access.authority }),
    machineFolders: isLocal ? folders : {},
  };
  const secrets = { key: secretOf('key', access.key), link: Secret.generate(stack, 'link') };
  const subnet = chooseSubnet(stack, name, usedNetworks({}));
  const props = {
    ...backup.trial.props,
    platform: new DockerPlatform(stack, 'docker', { subnet, removalPolicy: 'delete' }),
    name,
  };
  verificationOf(backup)
    .create(stack, 'trial', props, backup.series)
    .keepBackups({
      withKeepers: (spec, cluster) =>
        addBackupSidecars(spec, cluster, { target, stack: name, everySeconds: 0, keep: 1, ...secrets }),
    });
  app.synth();
  return { directory: join(outdir, 'stacks', name), variables };
}
