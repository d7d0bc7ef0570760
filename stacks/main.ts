import { runApp } from 'cdktf-brokers/environments';
import { createApp } from './app';

runApp(() => createApp(process.env));
