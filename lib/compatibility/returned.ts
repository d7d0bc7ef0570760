/**
 * The handle that an add method returns. Released subclasses override these methods as returning void.
 * TypeScript accepts that only from a generic method with several signatures, so each states its own twice.
 * @hidden
 */
// eslint-disable-next-line @typescript-eslint/no-invalid-void-type -- what those subclasses return
export type Returned<Handle, Wanted> = Wanted extends void ? Wanted : Handle;
