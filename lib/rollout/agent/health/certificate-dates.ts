/** Asks a host when its certificates expire. Only the host knows those from a variable, KMS or OOS. */
import { CERTIFICATE_LIST_PATH, Command, SCRIPTS_DIRECTORY } from '../../../core/model/hosts/service';
import {
  DatedCertificate,
  findFirstToExpire,
  findLastToExpire,
  hasExpired,
} from '../../../core/model/tls/certificate-expiry';
import { FileCopy } from '../files/copies';
import { stageFiles, withStagedFiles } from '../files/staged-check';
import { DeclaredService } from '../request';
import { execScript } from '../service/own-scripts';
import { Container } from '../service/service-command';

type Service = Pick<DeclaredService, 'files'>;

/** When a certificate of a service stops working. */
export interface CertificateExpiry {
  /** E.g. `the certificate of tls.betweenNodes`, or `the CA of tls` if that expires first. */
  readonly name: string;
  readonly validTo: string;
  /** Whether hosts verify each other with it. */
  readonly isForPeers: boolean;
  /** Whether connections of clients depend on it. */
  readonly isForClients: boolean;
}

/** A line of the list that `withCertificates` gives a service. */
interface ListedCertificate {
  readonly option: string;
  readonly path: string;
  /** A copy of the certificate that the listeners last presented. */
  readonly recordPath: string;
  readonly caPath: string;
  readonly traits: readonly string[];
}

/** Returns the command that prints the dates, or undefined for a service without certificates. */
export function createDatesCommand(service: Service): Command | undefined {
  const paths = listCertificates(service).flatMap(({ path, recordPath, caPath }) => [
    path,
    recordPath,
    caPath,
  ]);
  return paths.length === 0
    ? undefined
    : [`${SCRIPTS_DIRECTORY}/certificate-dates`, ...paths.filter(Boolean)];
}

/** Reads the output of that command. */
export function parseExpiries(service: Service, output: string): readonly CertificateExpiry[] {
  const lines = output.split('\n');
  const read = (wanted: string): readonly DatedCertificate[] =>
    lines.flatMap((line) => {
      const [path, subject = '', issuer = '', date] = line.split('|');
      return path === wanted && date !== undefined
        ? { subject, issuer, validTo: date.replace('notAfter=', '') }
        : [];
    });
  return listCertificates(service).flatMap(({ option, path, recordPath, caPath, traits }) => {
    const chain = read(path);
    // A deploy has installed files that the server has not loaded.
    const [own] = [...(lines.includes('unapplied') ? read(recordPath) : []), ...chain];
    const first = traits.includes('authority')
      ? findLastToExpire(chain)
      : own && findFirstToExpire(own, [...chain.slice(1), ...read(caPath)]);
    if (first === undefined) return [];
    return {
      name: `the ${first === own ? 'certificate' : 'CA'} of ${option}`,
      validTo: first.validTo,
      isForPeers: traits.includes('mutual'),
      isForClients: !traits.includes('client'),
    };
  });
}

/** Names an expired certificate with which hosts verify each other. A container that is down has none. */
export async function findExpiredForPeers(service: Container): Promise<string | undefined> {
  const { declared } = service;
  const command = createDatesCommand(declared);
  const hasAny = listCertificates(declared).some(({ traits }) => traits.includes('mutual'));
  if (command === undefined || !hasAny) return undefined;
  return nameExpired(declared, (await execScript(service, command)).stdout);
}

/** Names such a certificate if the declared `copies` have none that has expired. */
export async function findRenewal(
  service: Container,
  copies: readonly FileCopy[],
): Promise<string | undefined> {
  const { declared } = service;
  const [command, expired] = [createDatesCommand(declared), await findExpiredForPeers(service)];
  if (command === undefined || expired === undefined) return undefined;
  await stageFiles(service, copies);
  const { code, stdout } = await execScript(service, withStagedFiles(command));
  // The check of the files reports a failure that lasts.
  return code === 0 && nameExpired(declared, stdout) === undefined ? expired : undefined;
}

function nameExpired(service: Service, output: string): string | undefined {
  return parseExpiries(service, output).find((each) => each.isForPeers && hasExpired(each))?.name;
}

/** Whether a service loads any certificate with which hosts verify each other only when it starts. */
export function restartsForPeerCertificate(service: Service): boolean {
  return listCertificates(service).some(
    ({ path, traits }) =>
      traits.includes('mutual') &&
      service.files.some((file) => file.path === path && file.onChange === 'restart'),
  );
}

function listCertificates({ files }: Service): readonly ListedCertificate[] {
  const lines = files.find(({ path }) => path === CERTIFICATE_LIST_PATH)?.text.split('\n') ?? [];
  return lines.filter(Boolean).map((line) => {
    const [option = '', path = '', recordPath = '', caPath = '', traits = ''] = line.split('|');
    return { option, path, recordPath, caPath, traits: traits.split(' ') };
  });
}
