/** Paths on the port `pages`. */

/** The parameters keep the queries and their statistics out of the legends. */
export const DASHBOARDS = '/vmui/#/dashboards?legend_group=dashboard&legend_hide_stats=true';
/** VictoriaMetrics serves no custom files, but proxies everything under `/vmalert/` after its login check. */
export const OVERVIEW = '/vmalert/overview';
