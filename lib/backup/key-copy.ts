import { Fn, Lazy } from 'cdktf';
import { Construct } from 'constructs';
import { describeStaleEntry, KEY_ID_LENGTH, parseKeyEntry } from '../core/model/deployment/key-entry';
import { ISecret } from '../core/model/secrets/secret';
import { formatRunnerCommand } from '../core/terraform/blocks/runner-query';
import { TerraformData } from '../core/terraform/blocks/terraform-data';
import { terraformText } from '../core/terraform/expressions/text';
import { StackConfirmations } from '../core/terraform/guards/confirmation';
import { INPUT_VARIABLE, KeyCopyInput } from '../rollout/agent/input';
import { renderInput } from '../rollout/delivery/input-template';

/**
 * Fails each deploy with a local state until a copy of a generated key is confirmed. Nothing depends on this
 * step, so the same deploy still repairs the clusters, or starts them for a restore.
 *
 * Also rejects a plan whose confirmation names another key, because any entry for `path` lifts the
 * `KeyGuard`.
 */
export class KeyCopy extends TerraformData {
  /** @param path the construct path of the resource that generates the key */
  public constructor(scope: Construct, key: ISecret, path: string) {
    const keyId = Fn.nonsensitive(Fn.substr(Fn.sha256(key.value), 0, KEY_ID_LENGTH)) as string;
    super(scope, 'key-copy', { triggersReplace: keyId });
    const confirmations = StackConfirmations.of(this);
    const input = renderInput<KeyCopyInput>({
      stack: this.cdktfStack.node.id,
      keyPath: path,
      keyId,
      confirmed: () => ({ keyCopied: confirmations.listAll('keyCopied') }),
    });
    this.provisioners = [
      {
        type: 'local-exec',
        command: formatRunnerCommand(this.cdktfStack, 'key-copy'),
        environment: { [INPUT_VARIABLE]: input },
      },
    ];
    const message = terraformText(describeStaleEntry(path));
    const produce = (): object | undefined => {
      const entries = confirmations.listAll('keyCopied').map(parseKeyEntry);
      const ids = entries.filter((entry) => entry.path === path).map(({ id }) => terraformText(id));
      if (ids.length === 0) return undefined;
      return { precondition: [{ condition: Fn.contains(ids, keyId) as unknown, error_message: message }] };
    };
    this.addOverride('lifecycle', Lazy.anyValue({ produce }));
  }
}
