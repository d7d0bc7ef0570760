/** The user that the links between sites log in as. */
export const LINK_USER = 'link';
