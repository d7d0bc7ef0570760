export { Backup, type BackupProps } from './backup';
export type { BackupTarget, OssOptions, S3Options } from './target';
