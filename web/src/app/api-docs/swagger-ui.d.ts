// The parts of Swagger UI that the page uses.

declare module "swagger-ui-dist/swagger-ui-es-bundle.js" {
  interface System {
    React: { createElement(kind: string, props: object | null, ...children: unknown[]): unknown };
  }
  type Component = (props: { source?: string }) => unknown;
  interface Options {
    dom_id: string;
    spec: object;
    validatorUrl: null;
    deepLinking: boolean;
    displayRequestDuration: boolean;
    defaultModelsExpandDepth: number;
    tryItOutEnabled: boolean;
    requestInterceptor(request: { body?: unknown }): object;
    plugins: { wrapComponents: Record<string, (original: Component, system: System) => Component> }[];
  }
  export default function SwaggerUI(options: Options): void;
}
