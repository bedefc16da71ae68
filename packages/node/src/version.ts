/** Version of the software, as nodes report it. A test keeps it equal to package.json. */
export const VERSION = '0.5.0'
