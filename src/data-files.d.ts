// Gives imports of data files their type. Every project that imports `bluemarble` gets it, through `index.ts`.
declare module '*.csv' {
  const cells: import('bluemarble').CsvFile;
  export default cells;
}

declare module '*.tsv' {
  const cells: import('bluemarble').CsvFile;
  export default cells;
}

declare module '*.tmj' {
  const map: import('bluemarble').MapData;
  export default map;
}
