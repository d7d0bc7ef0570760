import { Command } from 'commander';
import {
  DEFAULT_DAYS,
  IssuedCertificate,
  issueClientCertificate,
  issueServerCertificate,
} from '../certificates/issue';
import { command, UsageError } from './usage';

const MORE = `Issues a certificate with a new key, by the openssl of this machine, and says where both lie. The first call
makes an authority for ten years, which no later call changes. Repeat a call to renew its certificate.

  NAME  Common name of the certificate, and name of its folder. A client logs in as this user.
  HOST  A name or IP address that clients or other nodes connect to, e.g. mq.example.com or 10.0.0.20.

Exit code: 0 issued, 1 openssl, the authority or the folder fails, 2 wrong usage.`;

export function certificatesCommand(): Command {
  return command('certificates', 'Issue a certificate for servers or for a client', MORE)
    .usage('server NAME HOST... | client NAME [options]')
    .argument('[words...]')
    .option('--days <DAYS>', 'how long the certificate is valid', String(DEFAULT_DAYS))
    .option('--folder <FOLDER>', 'where the authority and all that it issues lie', 'certificates')
    .action((words: string[], { folder, days }: { readonly folder: string; readonly days: string }) => {
      console.log(report(issue(words, folder, days)));
    });
}

function issue([kind, name, ...hosts]: readonly string[], folder: string, days: string): IssuedCertificate {
  if (kind !== 'server' && kind !== 'client') {
    throw new UsageError(
      `the first word must be server or client, got ${kind === undefined ? 'none' : `"${kind}"`}`,
    );
  }
  if (name === undefined) throw new UsageError(`a ${kind} needs a name, got none`);
  if (!/^\d+$/.test(days)) throw new UsageError(`days must be a whole number, got "${days}"`);
  const order = { folder, name, days: Number(days) };
  if (kind === 'server') return issueServerCertificate({ ...order, hosts });
  if (hosts.length > 0)
    throw new UsageError(`a client has one name, got ${hosts.length + 1}: call once for each`);
  return issueClientCertificate(order);
}

function report({ certificate, key, authority, validUntil }: IssuedCertificate): string {
  return [
    ...(authority.isNew ? ['Made a new authority. Back up its key: every renewal needs it.'] : []),
    `Issued a certificate that is valid until ${validUntil.toISOString().slice(0, 10)}.`,
    '',
    `  certificate      ${certificate}`,
    `  key              ${key}`,
    `  authority        ${authority.certificate}`,
    `  authority's key  ${authority.key}`,
    '',
    'The keys have no passphrase. Only you may read them, and git ignores them.',
  ].join('\n');
}
