// The way into the world. It has its own file, so that no hot reload makes a second one.
import { connect } from 'bluemarble/client';
import type world from '../world.ts';

export const entrance = connect<typeof world>();
