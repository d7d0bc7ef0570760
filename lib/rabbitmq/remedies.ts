import { Remedies } from '../core/model/product/remedy';

const ON_HOST = 'cli {cluster} --host {host} --';
const SHOW_MEMORY = {
  text: 'To see what uses the memory of {hosts}',
  next: `${ON_HOST} rabbitmq-diagnostics memory_breakdown`,
};

/** What helps with the causes that RabbitMQ's checks report. */
export const RABBITMQ_REMEDIES: Remedies = {
  'memory-full': [
    SHOW_MEMORY,
    {
      text: 'The memory alarm ends when consumers catch up. Otherwise raise memoryMiB, and deploy',
      next: 'deploy',
    },
  ],
  'memory-alarm': [
    SHOW_MEMORY,
    {
      text: 'As first aid, raise the memory watermark of {hosts}. Other hosts may then reach theirs',
      next: `${ON_HOST} rabbitmqctl set_vm_memory_high_watermark absolute {values}`,
    },
    {
      text: 'The memory alarm ends when consumers catch up. Otherwise raise memoryMiB or memoryWatermark, and deploy',
      next: 'deploy',
    },
  ],
  'disk-alarm': [
    {
      text: 'As first aid, lower the free disk space limit of {hosts}. Other hosts may then reach theirs',
      next: `${ON_HOST} rabbitmqctl set_disk_free_limit {values}`,
    },
    {
      text:
        'The disk alarm of {hosts} ends when consumers have freed enough space. ' +
        'Otherwise enlarge the disk or lower diskFreeLimit, and deploy',
      next: 'deploy',
    },
  ],
  'watermark-lowered': [
    {
      text: 'The memory watermark of {hosts} was lowered by hand. To revert that',
      next: `${ON_HOST} rabbitmqctl set_vm_memory_high_watermark absolute {values}`,
    },
  ],
  'disk-limit-raised': [
    {
      text: 'The free disk space limit of {hosts} was raised by hand. To revert that',
      next: `${ON_HOST} rabbitmqctl set_disk_free_limit {values}`,
    },
  ],
  'import-unfinished': [
    { text: 'To apply the definitions of {cluster} again, and see any error', next: 'deploy' },
  ],
  forgotten: [
    { text: 'To set the data of {hosts} aside, and let it join {cluster} as a new member', next: 'deploy' },
  ],
  drained: [{ text: 'To end the maintenance mode of {hosts}', next: `${ON_HOST} rabbitmq-upgrade revive` }],
  'listeners-suspended': [
    { text: 'To resume the suspended listeners of {hosts}', next: `${ON_HOST} rabbitmqctl resume_listeners` },
  ],
  'app-stopped': [
    { text: 'To start the stopped application on {hosts}', next: `${ON_HOST} rabbitmqctl start_app` },
  ],
};
