/** Gives the proxies the broker properties that they have too, since clients reach the proxies first. */
import { GivenProperty, valueOf } from '../../core/config/given-properties';
import { numberOf } from './value-kinds';

/** A limit that both servers check. Source: `SendMessageActivity` and `MessageStoreConfig` of RocketMQ. */
interface Limit {
  readonly broker: string;
  readonly proxy: string;
  /** The proxy's value for 1 of the broker's. */
  readonly factor: number;
  readonly brokerDefault: number;
}

const LIMITS: readonly Limit[] = [
  { broker: 'maxMessageSize', proxy: 'maxMessageSize', factor: 1, brokerDefault: 4 * 1024 * 1024 },
  { broker: 'timerMaxDelaySec', proxy: 'maxDelayTimeMills', factor: 1000, brokerDefault: 3 * 24 * 3600 },
];
/** A proxy chooses delay levels from its own table, and replaces the others in a broker's response. */
const SAME_ON_BOTH = ['messageDelayLevel', 'regionId', 'traceOn'];
/** These are not copied, because that could let clients in. */
const ACCESS_CONTROL_PROPERTY = /^(?:authentication|authorization)(?:Whitelist|Strategy|Provider)$/;

/** Returns the `proxy` properties, followed by the twins of `broker` properties that they do not set. */
export function withTwins(
  proxy: readonly GivenProperty[],
  broker: readonly GivenProperty[],
): readonly GivenProperty[] {
  const twins = broker.flatMap((property): readonly GivenProperty[] => {
    const { name, value } = property;
    if (name === 'traceOn') return [{ ...property, value: String(value.toLowerCase() === 'true') }];
    if (SAME_ON_BOTH.includes(name)) return [{ ...property, value: unescapeValue(value.trim()) }];
    const limit = LIMITS.find((each) => each.broker === name);
    // A broker ignores a value that it cannot read.
    const number = numberOf(broker, name, 0);
    if (limit === undefined || number <= 0) return [];
    return [{ ...property, name: limit.proxy, value: String(number * limit.factor) }];
  });
  return [...proxy, ...twins.filter(({ name }) => valueOf(proxy, name) === undefined)];
}

/** Warns about a property that has no effect through the proxies unless the other server has it too. */
export function listTwinWarnings(
  proxy: readonly GivenProperty[],
  broker: readonly GivenProperty[],
): readonly string[] {
  const ofLimits = LIMITS.flatMap((limit) => {
    const wanted = numberOf(proxy, limit.proxy, 0);
    const allowed = numberOf(broker, limit.broker, limit.brokerDefault);
    if (wanted <= allowed * limit.factor) return [];
    return (
      `${limit.proxy} of the proxies is ${wanted}, but the brokers' ${limit.broker} is ${allowed}, so they ` +
      `reject such messages: set ${limit.broker} to ${Math.ceil(wanted / limit.factor)} in settings`
    );
  });
  const ofAccess = broker
    .filter(({ name }) => ACCESS_CONTROL_PROPERTY.test(name) && valueOf(proxy, name) === undefined)
    .map(
      ({ name }) =>
        `${name} applies only to the brokers: for clients of the proxies, set it in proxyProperties too`,
    );
  return [...ofLimits, ...ofAccess];
}

/** A broker's value has the escapes of a Java properties file, which a proxy's JSON does not know. */
function unescapeValue(value: string): string {
  return value.replace(/\\(?:u([\da-f]{4})|(.))/gi, (_, code: string | undefined, character: string) =>
    code === undefined ? character : String.fromCharCode(Number.parseInt(code, 16)),
  );
}
