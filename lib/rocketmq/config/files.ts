/** Describes the files of RocketMQ's services. */
import { privateFile, readableFile } from '../../core/model/hosts/server-service';
import { ChangeEffect, FileSpec } from '../../core/model/hosts/service';
import { shownByItem, shownBySetting } from '../../core/model/hosts/shown-parts';

export function configFile(name: string, text: string, onChange: ChangeEffect = 'restart'): FileSpec {
  const file = privateFile(`/etc/rocketmq/${name}`, text, onChange);
  return name.endsWith('.conf') ? shownBySetting(file) : file;
}

/** A readable file is delivered before any restart, which an unhealthy host may delay. */
export function declaredFile(json: string): FileSpec {
  return shownByItem(readableFile('/etc/rocketmq/declared.json', json, 'none'), ['retention', 'durability']);
}
