import { DefinitionValue } from '../config/definitions';
import { Declarations } from './declarations';

/** A setting that names a dead letter exchange or an alternate exchange. */
export interface ExchangeReference {
  /** Kind, vhost and name of what has the setting. */
  readonly kind: string;
  readonly vhost: string;
  readonly name: string;
  readonly item: object;
  readonly prop: string;
  readonly exchange: string;
}

/** Lists the references, except those to the default exchange `''`, which every vhost has. */
export function exchangeReferences(declarations: Declarations): readonly ExchangeReference[] {
  const reference = (
    kind: string,
    item: Pick<ExchangeReference, 'vhost' | 'name'>,
    prop: string,
    exchange: DefinitionValue | undefined,
  ): ExchangeReference[] =>
    typeof exchange === 'string' && exchange !== ''
      ? [{ kind, vhost: item.vhost, name: item.name, item, prop, exchange }]
      : [];
  return [
    ...declarations
      .exchangeList()
      .flatMap((item) =>
        reference('exchange', item, 'alternateExchange', item.arguments['alternate-exchange']),
      ),
    ...declarations
      .queueList()
      .flatMap((item) =>
        reference('queue', item, 'deadLetterExchange', item.arguments['x-dead-letter-exchange']),
      ),
    ...declarations
      .policyList()
      .flatMap((item) =>
        ['alternate-exchange', 'dead-letter-exchange'].flatMap((prop) =>
          reference('policy', item, prop, item.definition[prop]),
        ),
      ),
  ];
}
