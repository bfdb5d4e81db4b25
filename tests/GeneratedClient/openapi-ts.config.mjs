export default {
  input: "./openapi.json",
  output: "client",
  plugins: ["@hey-api/client-fetch", { name: "@hey-api/sdk", validator: true }, { name: "zod", dates: { offset: true } }],
};
