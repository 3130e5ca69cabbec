// The main type check. It takes longest in the quick set, so it has a process of its own.
import test from 'node:test';
import { checkTypes } from './support/run-tool.ts';

test('every file type-checks in .', () => checkTypes('.'));
