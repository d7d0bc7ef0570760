/** What the channels of a contact look like. The YAML schema uses this too, without loading a provider. */
export const CONTACT_FORMS = {
  email: { form: /^[\w.+'=-]+@[A-Za-z\d][A-Za-z\d.-]*$/, example: 'ops@example.com' },
  phone: { form: /^\+?\d[\d-]{4,19}$/, example: '13800000000' },
};
