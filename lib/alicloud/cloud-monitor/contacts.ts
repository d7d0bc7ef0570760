// The package root loads these bindings on first use. Most stacks create no contacts.
import { cmsAlarmContact, cmsAlarmContactGroup } from '@cdktf/provider-alicloud';
import { Construct } from 'constructs';
import { ErrorSubject, ValidationError } from '../../core/model/errors';
import { assertOptions, omitUndefined } from '../../core/model/options/options';
import { isUnresolved } from '../../core/model/options/unresolved';
import { assertSecret, ISecret } from '../../core/model/secrets/secret';
import { claimName, defaultName } from '../../core/terraform/names/default-names';
import { findPreviousName, pinContactGroupName } from '../../migrations/previous-default-names';
import { markOwn } from '../account/own-resources';
import { PurchaseOrder } from '../account/purchase-order';
import { OPTIONS } from '../options.generated';
import { CONTACT_FORMS } from './contact-forms';

/** A contact's name has at most 40 characters, and ends with its number. */
const NAME = /^[\p{L}\d][\p{L}\d._-]{1,35}$/u;

/** A recipient of CloudMonitor alarms. Set at least one channel. */
export interface CloudMonitorContact {
  /** Gets alarms after its owner has followed the link in a first mail. @default none */
  readonly email?: string;
  /** Gets alarms after its owner has followed the link in a first message. @default none */
  readonly phone?: string;
  /**
   * URL of a DingTalk robot that asks for no signature. It stays out of `cdktf.out`, but is in the state.
   * @default none
   */
  readonly dingTalkUrl?: ISecret;
}

/**
 * Creates the contacts `NAME-1` and so on, and their group `NAME`.
 * @param given the name, unless it is the default
 * @returns the group's name as a token
 * @throws ValidationError for a name that is taken or invalid, and for a contact without a channel
 */
export function createContactGroup(
  scope: Construct,
  given: string | undefined,
  contacts: readonly CloudMonitorContact[],
  language: 'en' | 'zh',
): string {
  const name = given ?? defaultName(scope);
  claimName(scope, 'contact groups', name);
  if (!NAME.test(name)) {
    const previous = given === undefined ? findPreviousName(scope) : undefined;
    const keep =
      previous === undefined ? '' : `. If the contacts are deployed, set name: '${previous}' to keep them`;
    throw new ValidationError(
      scope,
      `name must have 2 to 36 letters, digits, . _ or -, got "${name}": choose another name${keep}`,
    );
  }
  const describe = `Gets the alarms of ${name}`;
  const made = contacts.map((contact, index) => {
    assertContact(scope, `contacts[${index}]`, contact);
    return new cmsAlarmContact.CmsAlarmContact(scope, `contact-${index + 1}`, {
      alarmContactName: `${name}-${index + 1}`,
      describe,
      lang: language === 'zh' ? 'zh-cn' : 'en',
      ...omitUndefined({
        channelsMail: contact.email,
        channelsSms: contact.phone,
        channelsDingWebHook: contact.dingTalkUrl?.value,
      }),
    });
  });
  const group = new cmsAlarmContactGroup.CmsAlarmContactGroup(scope, 'contact-group', {
    alarmContactGroupName: name,
    describe,
    contacts: made.map(({ id }) => id),
  });
  if (given === undefined) pinContactGroupName(scope, group);
  // Their names are their ids, which another deployment of the same name may have.
  for (const each of [...made, group]) PurchaseOrder.of(each).addAfterChecks(markOwn(each));
  return group.id;
}

function assertContact(subject: ErrorSubject, option: string, contact: CloudMonitorContact): void {
  assertOptions(subject, contact, OPTIONS.CloudMonitorContact, option);
  const { email, phone, dingTalkUrl: url } = contact;
  if ((email ?? phone ?? url) === undefined)
    throw new ValidationError(subject, `${option} must have email, phone or dingTalkUrl, got none: add one`);
  for (const way of ['email', 'phone'] as const) {
    const [given, { form, example }] = [contact[way], CONTACT_FORMS[way]];
    if (given === undefined || form.test(given) || isUnresolved(given)) continue;
    throw new ValidationError(subject, `${option}.${way} must look like ${example}, got "${given}"`);
  }
  if (url === undefined) return;
  assertSecret(subject, `${option}.dingTalkUrl`, url);
  if (url.reference === undefined && url.generated !== true) return;
  throw new ValidationError(
    subject,
    `${option}.dingTalkUrl must be known to Terraform, got a ${url.generated === true ? 'generated' : 'fetched'} secret: use Secret.fromVariable(scope, id)`,
  );
}
