import { App } from 'cdktf';
import { Notify, Secret } from '../../../lib';
import { MonitoredPlace, monitoredStack } from './monitored-stack';

/** Settings of a monitoring host that monitors only itself. */
export interface ReceiverSettings extends MonitoredPlace {
  /** The URL of each robot is in the Terraform variable of the same name. */
  readonly robots: readonly ('dingTalk' | 'feishu')[];
}

export function declare(app: App, settings: ReceiverSettings): void {
  const { stack, watch } = monitoredStack(app, settings);
  const secret = Secret.fromVariable(stack, 'key');
  const notify = settings.robots.map((kind) =>
    Notify[kind]({ url: Secret.fromVariable(stack, kind), secret }),
  );
  watch([], { notify, language: 'zh' });
}
