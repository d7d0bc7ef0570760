import { TerraformOutput } from 'cdktf';
import { Construct } from 'constructs';
import { withCommandPrefix } from '../core/model/command-prefix';
import { DeploySummary } from '../core/deploy-summary';
import { setSummaryEntry } from '../core/summary-entries';

const NOTICE =
  'Backups cannot be read without their key, which is lost if the state is lost. ' +
  'Keep a copy elsewhere: npx cdktf-brokers backup key';

/** Ends each deploy with a notice about a generated key: in the `DeploySummary`, or else as an output. */
export class KeyNotice extends TerraformOutput {
  public constructor(scope: Construct, id: string) {
    super(scope, id, { value: withCommandPrefix(NOTICE) });
    setSummaryEntry(this, () => ({ notice: NOTICE }));
  }

  public override toTerraform(): unknown {
    return this.isInSummary ? {} : super.toTerraform();
  }

  public override toMetadata(): unknown {
    return this.isInSummary ? {} : super.toMetadata();
  }

  private get isInSummary(): boolean {
    return this.cdktfStack.node.findAll().some((each) => each instanceof DeploySummary);
  }
}
