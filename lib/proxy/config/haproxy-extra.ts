import { assertExtraLines } from '../../core/config/extra-lines';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { NodePorts } from '../../core/model/network/ports';
import { HaproxyConfig, HaproxyListenerConfig } from './haproxy-config';
import { noPlainSetting, stripQuotes } from './haproxy-validation';

/** Settings that each rendered server has itself, and so never takes from `default-server`. */
const PER_SERVER_KEYWORDS = ['inter', 'rise', 'fall', 'on-marked-down'];
/** Keywords that HAProxy ignores in a section of mode tcp, or accepts only for HTTP. */
const HTTP_ONLY_KEYWORDS = [
  'capture',
  'compression',
  'cookie',
  'errorfile',
  'errorfiles',
  'errorloc',
  'errorloc302',
  'errorloc303',
  'http-after-response',
  'http-error',
  'http-request',
  'http-response',
  'http-reuse',
  'monitor',
  'monitor-uri',
  'redirect',
  'stats',
];
/** Settings of two words that apply to HTTP only. */
const HTTP_ONLY_OPTION =
  /^(?:option (?:accept-invalid-.*|forwardfor|forwarded|http-.*|httpclose|originalto)|timeout http-.*)$/;
/** Settings that each rendered section has itself, and so never takes from `defaults`. */
const PER_SECTION_KEYWORDS = ['mode', 'option httplog', 'option tcplog'];

/** Returns whether a line sets defaults for the servers after it. */
export function setsServerDefaults(line: string): boolean {
  return splitArguments(line)[0] === 'default-server';
}

/**
 * Validates the lines that a user adds to haproxy.cfg.
 * @throws ValidationError for a line that is not a setting of its section, or has no effect there
 */
export function assertHaproxyExtra(config: HaproxyConfig): void {
  const check = (
    subject: ErrorSubject,
    lines: readonly string[] | undefined,
    whyIdle: (line: string) => string | undefined,
    nodePorts?: readonly NodePorts[],
  ): void => {
    assertExtraLines(subject, lines, (line) => noPlainSetting(line, nodePorts));
    for (const line of lines ?? []) {
      const why = whyIdle(line);
      if (why !== undefined) {
        throw new ValidationError(subject, `extra line has no effect here, got "${line}": ${why}`);
      }
    }
  };
  check('haproxy global', config.extraGlobalLines, (line) =>
    splitArguments(line)[0] === 'daemon'
      ? 'HAProxy stays in the foreground of its container; remove the line'
      : undefined,
  );
  check('haproxy defaults', config.extraDefaultsLines, whyIdleInDefaults);
  for (const listener of config.listeners) {
    const { name, extraLines, nodePorts } = listener;
    check(`listener ${name}`, extraLines, (line) => whyIdleInListener(line, listener), nodePorts);
  }
}

function whyIdleInDefaults(line: string): string | undefined {
  const [first = '', second = ''] = splitArguments(line);
  if (first === 'balance') return 'every listener has its own; use its option balance';
  const own = PER_SECTION_KEYWORDS.find((setting) => setting === first || setting === `${first} ${second}`);
  return own === undefined ? whyIdleForServers(line) : `every section sets ${own} itself; remove the line`;
}

function whyIdleInListener(line: string, listener: HaproxyListenerConfig): string | undefined {
  const { mode, check, extraLines = [] } = listener;
  const [first = '', second = ''] = splitArguments(line);
  if (setsServerDefaults(line) && splitArguments(line).some((word) => word.startsWith('send-proxy'))) {
    return 'the servers would close every connection unless they expect it; use the option proxyProtocol';
  }
  if (mode === 'tcp' && (HTTP_ONLY_KEYWORDS.includes(first) || HTTP_ONLY_OPTION.test(`${first} ${second}`))) {
    return 'it is for HTTP, and this listener passes TCP through; remove the line';
  }
  const hasOption = (option: string): boolean =>
    extraLines.some((other) => splitArguments(other).slice(0, 2).join(' ') === `option ${option}`);
  const kind = check?.probe?.kind ?? 'tcp';
  if (first === 'http-check' && kind !== 'http' && !hasOption('httpchk')) {
    return `the probe of this listener is ${kind}; use check with a probe of kind http`;
  }
  if (first === 'tcp-check' && ['tcp', 'http'].includes(kind) && !hasOption('tcp-check')) {
    return `the probe of this listener is ${kind}; use check with another probe, or add "option tcp-check"`;
  }
  return whyIdleForServers(line);
}

function whyIdleForServers(line: string): string | undefined {
  if (!setsServerDefaults(line)) return undefined;
  const own = splitArguments(line).find((word) => PER_SERVER_KEYWORDS.includes(word));
  return own === undefined
    ? undefined
    : `every server sets ${own} itself; use the option check of its listener`;
}

/** Splits a line into words. Drops a leading `no` or `default`, which reverts a setting. */
function splitArguments(line: string): readonly string[] {
  const words = stripQuotes(line).trim().split(/\s+/);
  return words[0] === 'no' || words[0] === 'default' ? words.slice(1) : words;
}
