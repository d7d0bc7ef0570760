/** Says how a service writes its log: as lines for people, or as one JSON object a line. */
export type LogFormat = 'text' | 'json';

export const LOG_FORMATS: readonly LogFormat[] = ['text', 'json'];
