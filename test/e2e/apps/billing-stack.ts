import { TerraformOutput, TerraformStack } from 'cdktf';
import { Construct } from 'constructs';
import { RabbitMqCluster } from '../../../lib';

/** An application's stack that declares on a shared cluster, and outputs its user's URI. */
export class BillingStack extends TerraformStack {
  public constructor(scope: Construct, id: string, cluster: RabbitMqCluster) {
    super(scope, id);
    const mine = cluster.declareIn(this);
    const invoices = mine.addQueue('invoices');
    invoices.bindTo(mine.addExchange('shop', { type: 'topic' }), 'order.paid');
    const user = mine.addUser('billing');
    invoices.grantConsume(user);
    new TerraformOutput(this, 'uri', { value: user.connectionUri(), sensitive: true });
  }
}
