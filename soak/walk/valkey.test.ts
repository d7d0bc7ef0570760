import { declareWalk } from '../../test/e2e/walk/walk';

declareWalk('valkey');
