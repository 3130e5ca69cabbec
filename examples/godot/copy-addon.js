// Copies BlueMarble's add-on into the Godot project, in place of the former one. `npm run godot` calls it.
import { cpSync, rmSync } from 'node:fs';

const from = new URL('clients/godot/addons/bluemarble', import.meta.resolve('bluemarble/package.json'));
const to = new URL('game/addons/bluemarble', import.meta.url);
rmSync(to, { recursive: true, force: true });
cpSync(from, to, { recursive: true });
