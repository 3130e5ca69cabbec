// Lists the scenes of all subjects. A new case file adds its scenes here.
import { ACROSS_SCENES } from './across.ts';
import { DEMO_SCENES } from './demo.ts';
import { DEV_SCENES } from './dev.ts';
import { GOODS_SCENES } from './goods.ts';
import { LEVEL_PATH_SCENES } from './level-paths.ts';
import { LEVEL_SCENES } from './levels.ts';
import { MAP_SCENES } from './maps.ts';
import { PLAYER_SCENES } from './players.ts';
import { PURCHASE_SCENES } from './purchases.ts';
import { REALM_SCENES } from './realms.ts';
import { REAL_SCENES } from './real-world.ts';
import type { Scene } from './scene.ts';
import { SEASON_SCENES } from './seasons.ts';
import { SETTINGS_SCENES } from './settings.ts';
import { SHEET_SCENES } from './sheets.ts';
import { SOCIAL_SCENES } from './social.ts';
import { TABLE_SCENES } from './tables.ts';

export const SCENES: readonly Scene[] = [
  ...TABLE_SCENES,
  ...GOODS_SCENES,
  ...SOCIAL_SCENES,
  ...SEASON_SCENES,
  ...PURCHASE_SCENES,
  ...PLAYER_SCENES,
  ...DEMO_SCENES,
  ...ACROSS_SCENES,
  ...MAP_SCENES,
  ...LEVEL_PATH_SCENES,
  ...LEVEL_SCENES,
  ...REALM_SCENES,
  ...SHEET_SCENES,
  ...SETTINGS_SCENES,
  ...DEV_SCENES,
  ...REAL_SCENES,
];
