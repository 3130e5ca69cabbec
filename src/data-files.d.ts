// Gives imports of data files their type. Every project that imports `bluemarble` gets it, through `index.ts`.
declare module '*.csv' {
  const cells: import('bluemarble').CsvFile;
  export default cells;
}

declare module '*.tsv' {
  const cells: import('bluemarble').CsvFile;
  export default cells;
}

declare module '*.tmx' {
  const map: import('bluemarble').MapData;
  export default map;
}

declare module '*.tmj' {
  const map: import('bluemarble').MapData;
  export default map;
}

declare module '*.ldtk' {
  const levels: Readonly<Record<string, import('bluemarble').MapData>>;
  export default levels;
}

// A page's bundler gives a model's URL instead. Its project may declare `*.glb` so, and the same pattern would clash.
declare module '*glb' {
  const level: import('bluemarble').LevelData & string;
  export default level;
}

declare module '*gltf' {
  export { default } from '*glb';
}

// Some tools on Windows write endings in capitals.
declare module '*.CSV' {
  export { default } from '*.csv';
}

declare module '*.TSV' {
  export { default } from '*.tsv';
}

declare module '*.TMX' {
  export { default } from '*.tmx';
}

declare module '*.TMJ' {
  export { default } from '*.tmj';
}

declare module '*.GLB' {
  export { default } from '*glb';
}

declare module '*.GLTF' {
  export { default } from '*glb';
}

declare module '*.LDTK' {
  export { default } from '*.ldtk';
}
