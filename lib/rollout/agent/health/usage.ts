/** Measures the memory and the disks of a service. */
import { SCRIPTS_DIRECTORY } from '../../../core/model/hosts/service';
import { omitUndefined } from '../../../core/model/options/options';
import { DeclaredService } from '../request';
import { ServiceStatus, Usage } from './service-status';
import { parseSystemDisk } from './system-disk';

const MIB = 1024 * 1024;

/** Returns the command that measures them in the service's container. */
export function usageCommand({ settings }: DeclaredService): readonly string[] {
  const folder = Object.values(settings.volumes).find((path) => path.startsWith('/var/')) ?? '';
  const sizes = Object.entries(settings.environment).filter(([name]) => name.endsWith('_MIB'));
  return [`${SCRIPTS_DIRECTORY}/container-usage`, folder, ...sizes.map((variable) => variable.join('='))];
}

/**
 * Reads what that command has printed. Without a hard limit, the memory that the code reserves counts as the
 * limit, unless the container's files or sizes show that it runs with other settings.
 */
export function usageIn(
  printed: string,
  declared: DeclaredService,
  hasDeclaredFiles: boolean,
): Pick<ServiceStatus, 'memory' | 'disk' | 'systemDisk'> {
  const isCurrent = hasDeclaredFiles && !/^other-sizes$/m.test(printed);
  const usage = (pattern: RegExp, unit: number, limitMiB?: number): Usage | undefined => {
    const [used, limit] = (pattern.exec(printed) ?? [])
      .slice(1)
      .filter(Boolean)
      .map((each) => Math.round((Number(each) * unit) / MIB));
    return used === undefined
      ? undefined
      : { usedMiB: used, ...omitUndefined({ limitMiB: limit ?? limitMiB }) };
  };
  return omitUndefined({
    memory: usage(/^memory (\d+)(?: (\d+))?$/m, 1, isCurrent ? declared.reservedMemoryMiB : undefined),
    disk: usage(/^disk (\d+) (\d+)$/m, 1024),
    systemDisk: parseSystemDisk(printed),
  });
}
