/** Options of a test whose large input takes seconds, and would take minutes with quadratic work. */
export const LINEAR_LIMIT = { timeout: 30_000 } as const;
