import { Series } from './metrics';

/** Quotes `text` for PromQL. Leaves no character that a file's reader would replace, as in `%{VARIABLE}`. */
export function promqlText(text: string): string {
  return JSON.stringify(text).replace(/[$%@{}]/g, (each) => `\\x${each.charCodeAt(0).toString(16)}`);
}

/** Selects the series of `cluster`. */
export function seriesOf(cluster: string): Series {
  return (metric, labels = {}) => {
    const matchers = Object.entries({ cluster, ...labels }).map(
      ([name, text]) => `${name}=${promqlText(text)}`,
    );
    return `${metric}{${matchers.join(',')}}`;
  };
}
